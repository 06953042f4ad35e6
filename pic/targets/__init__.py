"""Has one package for each system that pic deploys to. `registry` lists them."""
