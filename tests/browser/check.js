// check.js FOLDER: checks the HTML pages in a folder with html-validate, Chromium and axe-core, and prints TAP. $CHROMIUM can name the browser.
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { pathToFileURL } = require('node:url');
const axe = require('axe-core');
const { HtmlValidate } = require('html-validate');
const { chromium } = require('playwright-core');

// Colors do not depend on the width, so two views cover both widths and both color schemes.
const views = [{ width: 390, colorScheme: 'dark' }, { width: 1280, colorScheme: 'light' }];
const validator = new HtmlValidate({ root: true, extends: ['html-validate:standard'] });

// This function runs inside the page. It first expands all <details> elements.
async function inspect(withAxe) {
  const problems = [];
  for (const details of document.querySelectorAll('details')) details.open = true;
  for (const e of document.querySelectorAll('html, body *'))
    if (e.clientWidth && e.scrollWidth > e.clientWidth + 1) problems.push(`overflow: ${e.outerHTML.slice(0, 100)}`);
  for (const e of document.querySelectorAll('script, [src], a'))
    if (!document.getElementById(e.getAttribute('href')?.slice(1))) problems.push(`foreign element or broken link: ${e.outerHTML}`);
  if (/[\u200e\u200f\u202a-\u202e\u2066-\u2069]/.test(document.documentElement.textContent)) problems.push('direction mark');
  if (document.body.textContent.includes('quorate cannot draw')) problems.push('failed drawing');
  const { violations } = withAxe ? await window.axe.run({ resultTypes: ['violations'], preload: false }) : { violations: [] };
  for (const v of violations)
    if (['serious', 'critical'].includes(v.impact)) problems.push(`axe ${v.id}: ${v.nodes[0].html.slice(0, 100)}`);
  return problems;
}

async function validate(file) {
  const report = await validator.validateString(fs.readFileSync(file, 'utf8'));
  return report.results.flatMap((r) => r.messages.map((m) => `invalid HTML in line ${m.line}: ${m.message}`));
}

async function check(page, file, withAxe) {
  const problems = await validate(file);
  const url = pathToFileURL(file).href;
  const listeners = Object.entries({
    console: (message) => problems.push(`console: ${message.text()}`),
    pageerror: (error) => problems.push(`console: ${error}`),
    request: (request) => request.url() === url || problems.push(`request: ${request.url()}`),
  });
  for (const [event, listener] of listeners) page.on(event, listener);
  await page.goto(url);
  if (withAxe) await page.evaluate(axe.source);
  for (const { width, colorScheme } of views) {
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme });
    problems.push(...(await page.evaluate(inspect, withAxe)).map((text) => `${text} (${width} px, ${colorScheme})`));
  }
  for (const [event, listener] of listeners) page.off(event, listener);
  return problems;
}

function print(name, problems) {
  console.log(`${problems.length ? 'not ok' : 'ok'} - ${name}`);
  for (const text of problems.slice(0, 5)) console.log(`#   ${text.replaceAll('\n', ' ')}`);
  if (problems.length) process.exitCode = 1;
}

async function main(folder) {
  const executablePath = process.env.CHROMIUM || execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
  const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic', '--host-resolver-rules=MAP * ~NOTFOUND'] });
  const page = await browser.newPage();
  page.setDefaultTimeout(300_000);

  const found = await check(page, path.join(__dirname, 'faulty.html'), true);
  const kinds = ['invalid HTML', 'console', 'request', 'overflow', 'foreign element', 'direction mark', 'failed drawing', 'axe color-contrast'];
  print('the checks find each fault of faulty.html', kinds.filter((kind) => !found.some((text) => text.startsWith(kind))));

  // axe-core takes most of the time, so it checks only the first of several pages with the same markup. Chromium also opens only the first of
  // several plans with the same markup, because most plans are refused and look alike. Chromium opens every report.
  const markups = new Set();
  const names = fs.readdirSync(folder).sort();
  for (const name of names) {
    const file = path.resolve(folder, name);
    const markup = fs.readFileSync(file, 'utf8').replace(/>\s*[^<\s][^<]*/g, '>x');
    const isNew = !markups.has(markup);
    print(name, isNew || !name.endsWith('-plan.html') ? await check(page, file, isNew) : await validate(file));
    markups.add(markup);
  }
  if (!names.length) print('pages', ['no page was made']);
  console.log(`# ${names.length} pages, ${markups.size} with different markup, Chromium ${browser.version()}`);
  await browser.close();
}

main(process.argv[2]);
