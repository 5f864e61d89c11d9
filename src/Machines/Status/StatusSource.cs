using System.Diagnostics.Metrics;
using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;

namespace Keelson.Machines.Status;

/// <summary>
/// The diagnosis of a running master, for its API and its metrics. It works only while somebody asks, and all who ask
/// share that work.
/// </summary>
/// <param name="survey">Collects the facts, without the checks.</param>
/// <param name="check">Tries the functions of the cluster that the facts describe, with sandboxes or without.</param>
internal sealed class StatusSource(
    Func<Task<MachineFacts>> survey, Func<MachineFacts, bool, Task<CheckFacts?>> check, TimeProvider time)
{
    private static readonly TimeSpan StatusAgeMax = TimeSpan.FromSeconds(5);

    /// <summary>Checks are work for each node, so a dashboard that stays open gets them less often.</summary>
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(30);

    /// <summary>A sandbox costs megabytes of writes, and many nodes have a memory card for a disk.</summary>
    private static readonly TimeSpan SandboxPeriod = TimeSpan.FromMinutes(10);

    /// <summary>More would add over a tenth to the disk writes of an idle cluster.</summary>
    private static readonly TimeSpan MetricPeriod = TimeSpan.FromMinutes(10);

    /// <summary>For all masters but one. Each finds the same faults, and may be the only one that is scraped.</summary>
    private static readonly TimeSpan MetricPeriodOfOthers = TimeSpan.FromMinutes(50);

    /// <summary>An alert should end soon after its cause.</summary>
    private static readonly TimeSpan MetricPeriodWithFault = TimeSpan.FromMinutes(1);

    /// <summary>Only <see cref="DiagnoseAsync"/> uses it, of which one call runs at a time.</summary>
    private Task _checking = Task.CompletedTask;

    private volatile Dated<CheckFacts?>? _checked;
    private volatile Dated<StatusPage>? _page;

    /// <summary>Whether a sandbox failed at the last check that started any.</summary>
    private volatile Dated<bool>? _sandboxes;

    private SharedWork<StatusPage> Pages =>
        LazyInitializer.EnsureInitialized(ref field, () => new(DiagnoseAsync, StatusAgeMax, time));

    private SharedWork<StatusPage> ScrapedPages =>
        LazyInitializer.EnsureInitialized(ref field, () => new(DiagnoseForScrapeAsync, StatusAgeMax, time));

    public Task<StatusPage> ReadAsync(CancellationToken cancellation) => Pages.GetAsync(cancellation);

    /// <summary>A scrape gets the latest diagnosis at once, and starts the next if that is due.</summary>
    public void AddTo(Meter meter)
    {
        meter.CreateObservableGauge(
            "keelson_status_findings",
            CountFindings,
            null,
            "The lines of `keelson status` that are not ok, at the latest diagnosis.");
        meter.CreateObservableGauge(
            "keelson_status_timestamp_seconds",
            () => _page?.Value.Facts.Now.ToUnixTimeSeconds() ?? 0,
            null,
            "When the latest diagnosis began, in Unix time; 0 before the first.");
    }

    private IEnumerable<Measurement<long>> CountFindings()
    {
        Dated<StatusPage>? last = _page;
        if (last is null || time.GetElapsedTime(last.Timestamp) >= PeriodAfter(last.Value))
        {
            // A diagnosis that fails leaves the timestamp behind, for which there is an alert.
            _ = ScrapedPages.GetAsync(CancellationToken.None).IgnoreFailure();
        }

        return from finding in last?.Value.Findings ?? []
               where finding.Severity != FindingSeverity.Ok
               group finding by (finding.Severity, finding.Topic) into same
               select new Measurement<long>(
                   same.Count(),
                   new("severity", StatusPage.WordOf(same.Key.Severity)),
                   new("topic", same.Key.Topic));
    }

    private static TimeSpan PeriodAfter(StatusPage page)
    {
        bool isFirst = !page.Facts.Machines.Any(other => other is { Role: MachineRole.Master, Report: not null }
            && string.CompareOrdinal(other.Name, page.Facts.OwnName) < 0);
        return page.HasFault ? MetricPeriodWithFault : isFirst ? MetricPeriod : MetricPeriodOfOthers;
    }

    /// <summary>Recent checks are used while the next ones run, so that a lost majority shows at once.</summary>
    private async Task<StatusPage> DiagnoseAsync()
    {
        MachineFacts facts = await survey();
        Dated<CheckFacts?>? known = _checked;
        TimeSpan age = known?.Value is null ? TimeSpan.MaxValue : time.GetElapsedTime(known.Timestamp);
        if (age >= CheckPeriod && facts.Unknown is null)
        {
            if (_checking.IsCompleted)
            {
                _checking = CheckAsync(facts);
            }

            if (age >= CheckPeriod * 2)
            {
                await _checking;
                known = _checked;
            }
        }

        return Conclude(facts with { Checks = facts.Unknown is null ? known?.Value : null });
    }

    private async Task<StatusPage> DiagnoseForScrapeAsync()
    {
        MachineFacts facts = await survey();
        return Conclude(facts with { Checks = await TryAsync(facts, wantsSandboxes: false) });
    }

    private StatusPage Conclude(MachineFacts facts) =>
        (_page = new(new StatusPage(facts, MachineDiagnosis.Of(facts)), time.GetTimestamp())).Value;

    private async Task CheckAsync(MachineFacts facts)
    {
        bool areDue = _sandboxes is not { } last || time.GetElapsedTime(last.Timestamp) >= SandboxPeriod;
        _checked = new(await TryAsync(facts, areDue), time.GetTimestamp());
    }

    /// <summary>A sandbox that has failed is always tried again, so that its fault stays until it has ended.</summary>
    private async Task<CheckFacts?> TryAsync(MachineFacts facts, bool wantsSandboxes)
    {
        bool startsSandboxes = wantsSandboxes || _sandboxes is { Value: true };
        CheckFacts? checks = await check(facts, startsSandboxes);
        if (startsSandboxes && checks is not null)
        {
            bool hasFailed = checks.Nodes.SelectMany(static node => node.Results).Any(static each =>
                each is { Kind: CheckKinds.Sandbox or CheckKinds.Folder, Outcome: CheckOutcome.Failed });
            _sandboxes = new(hasFailed, time.GetTimestamp());
        }

        return checks;
    }

    private sealed record Dated<T>(T Value, long Timestamp);
}
