"use strict";
(() => {
  const figures = JSON.parse(document.getElementById("figures").textContent);
  const section = document.getElementById("latencies");
  const colour = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
  const colours = ["#1f77d0", "#7fb0ff", "#d0561f", "#2a9a50", "#a050c0", "#b0902a"];
  const axis = { stroke: () => colour("--faint"), grid: { stroke: () => colour("--rule"), width: 1 }, ticks: { show: false } };
  const places = figures.percentiles.map((_, i) => i);
  const plots = figures.measures.flatMap(measure => {
    const systems = Object.entries(measure.systems).filter(([, system]) => system.latencyMicros.length > 0);
    if (systems.length === 0) {
      return [];
    }
    const figure = section.appendChild(document.createElement("figure"));
    figure.appendChild(document.createElement("figcaption")).textContent = measure.title;
    const size = () => ({ width: figure.clientWidth, height: 240 });
    const plot = new uPlot({
      ...size(),
      scales: { x: { time: false }, y: { distr: 3 } },
      axes: [{ ...axis, splits: () => places, values: (u, at) => at.map(i => figures.percentiles[i] + " %") }, { ...axis, size: 60 }],
      series: [
        { label: "percentile", value: (u, i) => i == null ? "" : figures.percentiles[i] + " %" },
        ...systems.map(([label], i) => ({ label, stroke: colours[i % colours.length], width: 2 })),
      ],
    }, [places, ...systems.map(([, system]) => system.latencyMicros.map(micros => Math.max(micros, 1) / 1000))], figure);
    return [() => plot.setSize(size())];
  });
  addEventListener("resize", () => plots.forEach(draw => draw()));
})();
