using System.Runtime.InteropServices;
using Keelson.Bench.Everyday;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;

if (args is [BareMember.Command, var log, .. var followers])
{
    BareMember.Run(log, [.. followers.Select(static port => int.Parse(port, provider: null))]);
    return 0;
}

if (args is not [_, _, var root, var results, _, ..]
    || !int.TryParse(args[0], out int rounds) || !int.TryParse(args[1], out int seconds)
    || Math.Min(rounds, seconds) < 1)
{
    Console.Error.WriteLine("expected ROUNDS, SECONDS, folders for data and results, and servers as NAME=COMMAND");
    return 2;
}

// An orderly exit stops the servers and removes their data.
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, static _ => Environment.Exit(130));
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, static _ => Environment.Exit(143));
Screen.Adapt();
ServerKind[] kinds = [.. args[4..].Select(ServerKind.Parse)];
var each = new EverydayRound(root, TimeSpan.FromSeconds(seconds));
List<Figures> all = [];
try
{
    for (int round = 1; round <= rounds; round++)
    {
        Screen.Progress($"round {round} of {rounds}");
        all.AddRange(kinds.SelectMany(each.Measure));
        all.AddRange(await each.MeasureFloorAsync().ToListAsync());
    }
}
catch (Exception exception) when (exception is IOException or TimeoutException)
{
    // An exception that nobody catches would leave the servers running.
    Console.Error.WriteLine($"error: {exception.Message}");
    return 1;
}

ResultFile.Append(results, "everyday", all);
Show("Memory in MB, without mapped files", static figures => figures.Megabytes, kinds[0].Name);
Show("CPU per put in µs", static figures => figures.CpuMicrosecondsPerPut, kinds[0].Name);
Show("CPU per put in µs", static figures => figures.CpuMicrosecondsPerPut, EverydayRound.Floor);
Show("System calls per put", static figures => figures.SystemCallsPerPut, EverydayRound.Floor);
Show("Wake-ups per put", static figures => figures.WakeUpsPerPut, EverydayRound.Floor);
Show("Puts per second", static figures => figures.PutsPerSecond, kinds[0].Name);
Show("p99 latency in µs", static figures => figures.P99Microseconds, kinds[0].Name);
return 0;

// Has a row for each load in which the yardstick has that figure.
void Show(string title, Func<Figures, double?> select, string yardstick)
{
    ILookup<(string Load, string Server), double> values = all.Where(figures => select(figures) is not null)
        .ToLookup(static figures => (figures.Load, figures.Server), figures => select(figures)!.Value);
    string[] servers = [.. kinds.Select(static kind => kind.Name).Prepend(yardstick).Distinct()];
    Screen.Show(
        $"{title}: medians, and their ratios to {yardstick}",
        ["load", .. servers],
        from row in values
        where row.Key.Server == yardstick
        select (string[])[row.Key.Load, .. servers.Select(server => CellOf(values[(row.Key.Load, server)], row))]);
}

static string CellOf(IEnumerable<double> rounds, IEnumerable<double> yardstick) => rounds.Any()
    ? $"{Screen.Number(Comparison.Median(rounds))} ({Comparison.Median(rounds) / Comparison.Median(yardstick):N2})"
    : "";
