using System.Globalization;
using System.Security.Cryptography;

namespace Keelson.Simulation;

/// <summary>
/// Hands out seeds to workers, and keeps in a file where to continue, the total virtual time, and the last failed seed.
/// A new file begins at a random seed, so that each clone and each run of CI tries other ones.
/// </summary>
internal sealed class SeedLedger
{
    private readonly Lock _lock = new();
    private readonly string _file;
    private readonly SortedSet<ulong> _running = [];
    private ulong _next;
    private long _virtualSeconds;

    public SeedLedger(string folder, string kind)
    {
        Directory.CreateDirectory(folder);
        _file = Path.Combine(folder, kind);
        if (File.Exists(_file))
        {
            string[] parts = File.ReadAllText(_file).Split(' ', StringSplitOptions.RemoveEmptyEntries);
            _next = ulong.Parse(parts[0], CultureInfo.InvariantCulture);
            _virtualSeconds = long.Parse(parts.ElementAtOrDefault(1) ?? "0", CultureInfo.InvariantCulture);
            LastFailed = ulong.Parse(parts.ElementAtOrDefault(2) ?? "0", CultureInfo.InvariantCulture);
            First = ulong.Parse(parts.ElementAtOrDefault(3) ?? "1", CultureInfo.InvariantCulture);
        }
        else
        {
            First = _next = (ulong)RandomNumberGenerator.GetInt32(100_000, 1_000_000_000);
        }
    }

    public ulong First { get; }

    /// <summary>0 if none failed.</summary>
    public ulong LastFailed { get; private set; }

    /// <summary>The next seed; all from <see cref="First"/> up to it have started.</summary>
    public ulong Next => _next;

    public double VirtualHours => _virtualSeconds / 3600.0;

    public ulong Take()
    {
        lock (_lock)
        {
            _running.Add(_next);
            return _next++;
        }
    }

    /// <summary>An interrupted run continues with the oldest seed that was not completed.</summary>
    public void Finish(SeedReport report)
    {
        lock (_lock)
        {
            _running.Remove(report.Seed);
            _virtualSeconds += report.VirtualMicroseconds / 1_000_000;
            if (report.Violation is not null)
            {
                LastFailed = Math.Max(LastFailed, report.Seed);
            }

            ulong first = _running.Count == 0 ? _next : _running.Min;
            File.WriteAllText(
                _file, string.Create(CultureInfo.InvariantCulture, $"{first} {_virtualSeconds} {LastFailed} {First}"));
        }
    }
}
