using Keelson.Hosting.Machines;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Network.Balancers;
using Keelson.NodeAgent.Network.Dns;
using Keelson.NodeAgent.Network.Proxy;
using Keelson.NodeAgent.Network.Routes;
using Microsoft.Extensions.Logging;

namespace Keelson.Hosting.Nodes;

/// <summary>
/// A node's log, which also shows the failures of its background work in <c>keelson status</c> until they end. All
/// failures of one kind share a trouble, so their number is bounded.
/// </summary>
internal sealed class TroubleLog(ILogger inner, Troubles troubles) : IRecoveryLog
{
    /// <summary>Of one kind. Further ones are only logged.</summary>
    private const int SubjectsMax = 256;

    private const int SubjectsShownMax = 3;
    private const string Retried = "correct that; the node tries again by itself";
    private const string NeedsRestart = "correct that, and restart this machine's service";

    private static readonly Dictionary<string, (string Topic, string Advice)> Kinds = new(StringComparer.Ordinal)
    {
        [nameof(PodNetworkLogMessages.PodNetworkIncomplete)] = ("pod network", Retried),
        [nameof(ServiceLogMessages.RulesNotWritten)] = ("services", Retried),
        [nameof(ServiceLogMessages.RulesNotChecked)] = ("services", Retried),
        [nameof(ServiceLogMessages.PortNotOpened)] = ("services", "free the port"),
        [nameof(ServiceLogMessages.ProxyFailed)] = ("services", "the log has the details; please report them"),
        [nameof(ServiceLogMessages.FirewallNotOpened)] = ("firewall", Retried),
        [nameof(ServiceLogMessages.NoNameServer)] = ("DNS", NeedsRestart),
        [nameof(DnsLogMessages.NoResolvers)] = ("DNS", "correct the file, or name another with --resolv-conf"),
        [nameof(BalancerLogMessages.AddressesNotAnnounced)] = ("balancers", Retried),
        [nameof(NodeLogMessages.ManifestUnreadable)] = ("static pods", Retried),
        [nameof(NodeLogMessages.ImageCleanupFailed)] = ("images", Retried),
        [nameof(NodeLogMessages.CredentialProviderFailed)] = ("images", "correct that; the next pull runs it again"),
        [nameof(NodeLogMessages.EvictionFailed)] = ("eviction", Retried),
        [nameof(NodeLogMessages.ReservationsNotEnforced)] = ("reservations", Retried),
        [nameof(NodeLogMessages.RotationFailed)] = ("logs", Retried),
        [nameof(NodeLogMessages.DirectoryNotRemoved)] = ("volumes", Retried),
        [nameof(NodeLogMessages.UnstageFailed)] = ("volumes", Retried),
        [nameof(NodeLogMessages.PluginFailed)] = ("plugins", "correct that, or delete a former plugin's socket"),
    };

    private readonly Lock _lock = new();

    /// <summary>By kind: its message, and the values of each subject that fails.</summary>
    private readonly Dictionary<string, (string Message, OrderedDictionary<string, string> Subjects)> _lasting =
        new(StringComparer.Ordinal);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning || inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (eventId.Name is { } kind && Kinds.ContainsKey(kind)
            && state is IEnumerable<KeyValuePair<string, object?>> fields)
        {
            string[] values =
            [
                .. fields.Where(static field => field.Key != "{OriginalFormat}").Select(field => $"{field.Value}"),
                .. exception is null ? [] : (string[])[exception.Message],
            ];
            Add(kind, formatter(state, exception), values);
        }

        if (inner.IsEnabled(logLevel))
        {
            inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }

    public void Forget(string failure, string? subject)
    {
        lock (_lock)
        {
            if (!_lasting.TryGetValue(failure, out var known)
                || (subject is not null && !known.Subjects.Remove(subject)))
            {
                return;
            }

            if (subject is null || known.Subjects.Count == 0)
            {
                _lasting.Remove(failure);
                troubles.Clear(failure);
            }
            else
            {
                Report(failure);
            }
        }
    }

    /// <summary>For a node that stops. Its successor in the same process reports what still fails.</summary>
    public void ForgetAll()
    {
        foreach (string kind in Kinds.Keys)
        {
            Forget(kind, subject: null);
        }
    }

    private void Add(string kind, string message, string[] values)
    {
        (string subject, string text) = (values[0], string.Join(": ", values));
        lock (_lock)
        {
            _lasting.TryAdd(kind, (message, new OrderedDictionary<string, string>(StringComparer.Ordinal)));
            OrderedDictionary<string, string> subjects = _lasting[kind].Subjects;
            if (subjects.TryGetValue(subject, out string? known) ? known != text : subjects.Count < SubjectsMax)
            {
                subjects[subject] = text;
                Report(kind);
            }
        }
    }

    private void Report(string kind)
    {
        (string message, OrderedDictionary<string, string> subjects) = _lasting[kind];
        string shown = string.Join(". ", subjects.Values.Take(SubjectsShownMax));
        string more = subjects.Count > SubjectsShownMax ? ". The log has more" : "";
        // The advice already says that the node retries.
        string failure = message.Replace("; retrying", "", StringComparison.Ordinal);
        troubles.Report(kind, new Trouble(Kinds[kind].Topic, $"{failure}: {shown}{more}", Kinds[kind].Advice));
    }
}
