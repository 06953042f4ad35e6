"use strict";

// Searches, filters, sorts and explains the rows of the table. Without this script the table has
// every row. All texts come from the page itself and only ever become text, never markup.
(() => {
  // A browser lays out a few rows at once; all others stay out of the document.
  const FEW = 200;
  const byId = (id) => document.getElementById(id);
  const [table, tools, search, more, shown] =
    ["table", "tools", "search", "more", "shown"].map(byId);
  const heads = [...table.tHead.rows[0].cells];
  const columns = new Map(heads.map((head, index) => [head.dataset.key, index]));
  const selects = [...tools.querySelectorAll("select")];
  const collator = new Intl.Collator("en", { numeric: true });
  const body = table.tBodies[0];
  const hosts = [...body.rows].map(describe);
  let matches = hosts;
  let sorting = { key: "", descending: false };
  let most = FEW;
  let stories = null;

  function describe(row, index) {
    const cells = [...row.cells];
    // A pill is the value of its cell; what stands beside it explains it.
    const values = cells.map((cell) => (cell.querySelector(".pill") ?? cell).textContent);
    const text = cells.map((cell) => cell.textContent).join("\n").toLowerCase();
    return { row, index, values, text, why: null };
  }

  function value(host, key) {
    return host.values[columns.get(key)];
  }

  function story(host) {
    stories ??= JSON.parse(byId("stories").textContent);
    return stories[host.index];
  }

  function element(name, text) {
    const made = document.createElement(name);
    made.textContent = text;
    return made;
  }

  function find() {
    const words = search.value.toLowerCase().split(/\s+/).filter(Boolean);
    const chosen = selects.filter((select) => select.value);
    matches = hosts.filter(
      (host) =>
        words.every((word) => host.text.includes(word)) &&
        chosen.every((select) => value(host, select.name) === select.value),
    );
    most = FEW;
    show();
    remember();
  }

  function sort() {
    const { key, descending } = sorting;
    const order = key
      ? (one, other) => collator.compare(value(one, key), value(other, key)) || one.index - other.index
      : (one, other) => one.index - other.index;
    hosts.sort((one, other) => (descending ? order(other, one) : order(one, other)));
    for (const head of heads) {
      const state = descending ? "descending" : "ascending";
      if (head.dataset.key === key) head.setAttribute("aria-sort", state);
      else head.removeAttribute("aria-sort");
    }
  }

  function show() {
    const visible = matches.slice(0, most);
    visible.forEach(prepare);
    body.replaceChildren(...visible.flatMap((host) => (host.why ? [host.row, host.why] : [host.row])));
    const count = matches.length.toLocaleString("en");
    const all = `${hosts.length.toLocaleString("en")} ${hosts.length === 1 ? "host" : "hosts"}`;
    const part = matches.length > most ? `; the first ${most} are shown` : "";
    shown.textContent = (matches.length === hosts.length ? all : `${count} of ${all}`) + part;
    more.hidden = matches.length <= most;
  }

  function prepare(host) {
    const head = host.row.cells[0];
    if (head.firstElementChild) return;
    const button = element("button", head.textContent);
    button.type = "button";
    button.dataset.index = host.index;
    button.setAttribute("aria-expanded", "false");
    // A screen reader would take each place to break for a space.
    button.setAttribute("aria-label", head.textContent);
    head.replaceChildren(button);
    host.row.querySelectorAll("button, div").forEach(offerBreaks);
  }

  // A browser knows no place to break a name, and would split a port such as 8080.
  function offerBreaks(holder) {
    const words = holder.textContent.match(/[./:]*[A-Z]*[^./:A-Z]*/g).filter(Boolean);
    holder.replaceChildren(...words.flatMap((word) => [element("wbr", ""), word]).slice(1));
  }

  function toggle(button) {
    const host = hosts.find((one) => one.index === Number(button.dataset.index));
    const opens = host.why === null;
    if (opens) {
      host.why = explained(host);
      host.row.after(host.why);
      button.setAttribute("aria-controls", host.why.id);
    } else {
      host.why.remove();
      host.why = null;
      button.removeAttribute("aria-controls");
    }
    button.setAttribute("aria-expanded", String(opens));
  }

  function explained(host) {
    const list = document.createElement("dl");
    for (const [name, text] of story(host)) list.append(element("dt", name), element("dd", text));
    if (!list.firstChild) list.append(element("dt", "explanation"), element("dd", "pic knows nothing more about this host."));
    const row = document.createElement("tr");
    row.className = "why";
    row.id = `why-${host.index}`;
    const cell = row.insertCell();
    cell.colSpan = heads.length;
    cell.append(list);
    return row;
  }

  // The part of the address after # keeps the search, so that a link leads to the same rows.
  function remember() {
    const kept = new URLSearchParams();
    if (search.value) kept.set("q", search.value);
    for (const select of selects) if (select.value) kept.set(select.name, select.value);
    if (sorting.key) kept.set("sort", (sorting.descending ? "-" : "") + sorting.key);
    try {
      history.replaceState(null, "", `#${kept}`);
    } catch {
      // A frame without an origin may not change its address.
    }
  }

  function recall() {
    const kept = new URLSearchParams(location.hash.slice(1));
    search.value = kept.get("q") ?? "";
    for (const select of selects) select.value = kept.get(select.name) ?? "";
    for (const select of selects) if (select.selectedIndex < 0) select.value = "";
    const key = kept.get("sort") ?? "";
    const name = key.replace(/^-/, "");
    sorting = columns.has(name) ? { key: name, descending: key.startsWith("-") } : { key: "", descending: false };
  }

  function startSorting(head) {
    const button = element("button", head.textContent);
    button.type = "button";
    button.addEventListener("click", () => {
      const again = sorting.key === head.dataset.key;
      sorting = { key: head.dataset.key, descending: again && !sorting.descending };
      sort();
      find();
    });
    head.replaceChildren(button);
  }

  function start() {
    document.documentElement.classList.add("scripted");
    heads.forEach(startSorting);
    tools.hidden = false;
    tools.addEventListener("input", find);
    tools.addEventListener("submit", (event) => event.preventDefault());
    tools.addEventListener("reset", () => setTimeout(find));
    more.addEventListener("click", () => {
      most = Infinity;
      show();
    });
    body.addEventListener("click", (event) => {
      const button = event.target.closest("th button");
      if (button) toggle(button);
    });
    addEventListener("hashchange", () => {
      recall();
      sort();
      find();
    });
    // Paper has no buttons.
    addEventListener("beforeprint", () => {
      most = Infinity;
      show();
    });
    addEventListener("afterprint", find);
    recall();
    sort();
    find();
  }

  start();
})();
