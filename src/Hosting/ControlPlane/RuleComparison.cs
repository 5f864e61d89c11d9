using System.Text;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Hosting.Flags;
using Keelson.Rpc;
using Microsoft.Extensions.Logging;

namespace Keelson.Hosting.ControlPlane;

/// <summary>
/// Each running master publishes the digests of its compared flags in the store, and warns while they differ from those
/// of others. It keeps serving, since rules are changed one master at a time.
/// </summary>
internal sealed class RuleComparison : IAsyncDisposable
{
    /// <summary>
    /// Followed by NAME@ADDRESS:PORT. The value has a line FLAG=DIGEST for each flag, and FLAG/DIGEST for the files
    /// that its file names. Release 0.6.0 takes the latter for a flag without a value, and finds no difference in it.
    /// </summary>
    public const string Prefix = "/registry/masterrules/";

    public const string Advice = "give all masters the same flags and files, and restart those that you change";

    private const int TtlSeconds = 15;
    private const int RoundsPerWarning = 12;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stop = new();
    private readonly SharedFlags _shared;
    private readonly TimeProvider _time;
    private readonly string _directory;
    private readonly FlagSet _flags;
    private readonly Dictionary<string, string> _digests;
    private Task _running = Task.CompletedTask;
    private LeaseId _lease;
    private string _key;

    /// <param name="flags">The shared flags with which this master starts.</param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public RuleComparison(SharedFlags shared, string directory, FlagSet flags, TimeProvider time)
    {
        (_shared, _directory, _flags, _time) = (shared, directory, flags, time);
        _digests = shared.Digest(directory, flags);
        _key = File.ReadAllText(SharedFlags.KeyPathIn(directory));
    }

    /// <summary>What masters have put into the store, by NAME@ADDRESS:PORT.</summary>
    public static Dictionary<string, string> Read(
        IEnumerable<(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value)> stored) => stored.ToDictionary(
        static entry => Encoding.UTF8.GetString(entry.Key.Span[Prefix.Length..]),
        static entry => Encoding.UTF8.GetString(entry.Value.Span));

    /// <summary>A sentence for each flag in which masters differ.</summary>
    public static IReadOnlyList<string> FindDifferences(IReadOnlyDictionary<string, string> masters) =>
    [
        .. from flag in masters.Values.SelectMany(static text => text.Split('\n'))
               .Where(static line => line.Length > 0).Select(GivenFlag.NameOf).Distinct()
               .Order(StringComparer.Ordinal)
           let variants = masters.OrderBy(static pair => pair.Key, StringComparer.Ordinal)
               .GroupBy(pair => FlagSet.Parse(pair.Value.Split('\n')).Find(flag), static pair => pair.Key).ToList()
           where variants.Count > 1
           select $"{flag} is " + string.Join("; ", variants.OrderBy(static variant => variant.Key is null).Select(
               static (variant, index) =>
                   $"{(variant.Key is null ? "missing" : index == 0 ? "one way" : "another")} on "
                   + string.Join(", ", variant))),
        .. from master in masters.OrderBy(static pair => pair.Key, StringComparer.Ordinal)
           from line in master.Value.Split('\n')
           let parts = line.Split(SharedFlags.NamedFilesMark)
           where parts.Length > 1
           group (Digest: parts[1], Master: master.Key) by parts[0] into flag
           let variants = flag.GroupBy(static each => each.Digest, static each => each.Master).ToList()
           where variants.Count > 1
           select $"a file that {flag.Key} names is " + string.Join("; ", variants.Select(
               static (variant, index) => $"{(index == 0 ? "one way" : "another")} on {string.Join(", ", variant)}")),
    ];

    /// <param name="master">NAME@ADDRESS:PORT.</param>
    public void Start(IKeyValueStore store, string master, ILogger logger) =>
        _running = RunAsync(store, master, logger);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    private async Task RunAsync(IKeyValueStore store, string master, ILogger logger)
    {
        IReadOnlyList<string> known = [];
        try
        {
            for (long round = 0; ; round++)
            {
                // A store that does not respond is reported elsewhere, and must not keep this master from stopping.
                if (await ExchangeAsync(store, master).WaitAsync(_stop.Token) is { } masters)
                {
                    IReadOnlyList<string> found = FindDifferences(masters);
                    if (found.Count > 0 && (round % RoundsPerWarning == 0 || !found.SequenceEqual(known)))
                    {
                        logger.RulesDiffer(found, Advice);
                    }

                    known = found;
                }

                await Task.Delay(_time.UntilAlignedTick(Interval), _time, _stop.Token);
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The key expires with its lease.
        }
    }

    /// <summary>Writes only if something has changed; renewing a lease makes no revision.</summary>
    private async Task<Dictionary<string, string>?> ExchangeAsync(IKeyValueStore store, string master)
    {
        bool isAlive = _lease != default
            && await store.LeaseKeepAliveAsync(_lease, _stop.Token) is not { IsOK: true, Value.TtlSeconds: <= 0 };
        RpcResult<RangeReply> read =
            await store.RangeAsync(new RangeCommand(KeyBounds.Prefix(Encoding.UTF8.GetBytes(Prefix))), _stop.Token);
        if (!read.IsOK)
        {
            return null;
        }

        using RangeReply all = read.Value;
        Dictionary<string, string> masters =
            Read(all.Values.Select(static entry => (entry.Key, entry.Value)));
        string own = Describe();
        if ((!isAlive || masters.GetValueOrDefault(master) != own)
            && await store.LeaseGrantAsync(default, TtlSeconds, _stop.Token) is { IsOK: true } granted)
        {
            _lease = granted.Value.Lease;
            await store.PutAsync(
                new PutCommand(Encoding.UTF8.GetBytes(Prefix + master), Encoding.UTF8.GetBytes(own)) { Lease = _lease },
                _stop.Token);
        }

        masters[master] = own;
        return masters;
    }

    private string Describe()
    {
        try
        {
            // A rotation changes the key of all digests.
            string key = File.ReadAllText(SharedFlags.KeyPathIn(_directory));
            bool IsStale(GivenFlag flag) => key != _key || _shared.Find(flag.Name)?.IsReloaded?.Invoke(_flags) == true;
            foreach ((string flag, string digest) in _shared.Digest(_directory, _flags.Where(IsStale)))
            {
                _digests[flag] = digest;
            }

            _key = key;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Keep the old digest, as the server keeps the rules that it last read.
        }

        return string.Join('\n', _digests.Select(static pair =>
            pair.Key.EndsWith(SharedFlags.NamedFilesMark) ? pair.Key + pair.Value : $"{pair.Key}={pair.Value}"));
    }
}
