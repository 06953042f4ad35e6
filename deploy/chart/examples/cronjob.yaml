# Runs `pic up` every ten minutes.
mode: cronjob
