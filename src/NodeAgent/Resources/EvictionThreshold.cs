using Keelson.Base.Codec;

namespace Keelson.NodeAgent.Resources;

/// <summary>A limit below which the node evicts pods (kubernetes, pkg/kubelet/eviction/helpers.go).</summary>
/// <param name="Amount">Null for a share.</param>
/// <param name="Share">A share of the capacity, from 0 to 1.</param>
internal sealed record EvictionThreshold(string Signal, Quantity? Amount, double Share)
{
    public const string Memory = "memory.available";
    public const string NodeDisk = "nodefs.available";
    public const string ImageDisk = "imagefs.available";
    public const string NodeInodes = "nodefs.inodesFree";
    public const string ImageInodes = "imagefs.inodesFree";
    public const string Processes = "pid.available";

    private static readonly string[] Signals = [Memory, NodeDisk, NodeInodes, ImageDisk, ImageInodes, Processes];

    /// <summary>How long a soft threshold must be met before pods are evicted; null for a hard one.</summary>
    public TimeSpan? Grace { get; private init; }

    /// <param name="text">"memory.available&lt;100Mi,nodefs.available&lt;10%", or empty.</param>
    /// <exception cref="FormatException">There is no such signal or amount.</exception>
    public static EvictionThreshold[] ParseAll(string text) =>
        [.. Split(text).Select(Parse).OfType<EvictionThreshold>()];

    /// <param name="periods">"memory.available=1m30s,nodefs.available=2m".</param>
    /// <exception cref="FormatException">There is no such signal or amount, or a threshold has no period.</exception>
    public static EvictionThreshold[] ParseSoft(string text, string periods)
    {
        ILookup<string, TimeSpan> known =
            Split(periods).Select(ParsePeriod).ToLookup(static each => each.Signal, static each => each.Period);
        return Array.ConvertAll(ParseAll(text), threshold => known.Contains(threshold.Signal)
            ? threshold with { Grace = known[threshold.Signal].Last() }
            : throw new FormatException(
                $"the soft eviction threshold {threshold.Signal} needs a grace period, such as {threshold.Signal}=1m"));
    }

    /// <summary>For a node that has so much of the resource. Upstream keeps shares in 32 bits.</summary>
    public Quantity Of(long capacity) =>
        Amount ?? Quantity.Of((long)(capacity * (double)(float)Share), QuantityFormat.BinarySI);

    public bool IsMet(ResourceSignal signal) => signal.Name == Signal && signal.Available < Of(signal.Capacity).Value;

    private static string[] Split(string list) =>
        list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static (string Signal, TimeSpan Period) ParsePeriod(string one) =>
        one.Split('=') is [var signal, var text] && Signals.Contains(signal)
        && GoDuration.TryParse(text, out TimeSpan period) && period >= TimeSpan.Zero
            ? (signal, period)
            : throw new FormatException($"an eviction grace period is SIGNAL=DURATION, not {one}");

    /// <summary>Null for 0% and 100%, which switch a signal off (helpers.go: parseThresholdStatement).</summary>
    private static EvictionThreshold? Parse(string one)
    {
        if (one.Split('<') is not [var signal, var text])
        {
            throw new FormatException($"an eviction threshold is SIGNAL<AMOUNT, not {one}");
        }

        if (!Signals.Contains(signal))
        {
            throw new FormatException($"unsupported eviction signal {signal}: expected {string.Join(", ", Signals)}");
        }

        Quantity? amount = text.EndsWith('%') ? null : Quantity.Parse(text);
        double share = amount is not null ? 0
            : double.Parse(text.TrimEnd('%'), NumberStyles.Float, CultureInfo.InvariantCulture) / 100;
        if (amount is null && share is 0 or 1)
        {
            return null;
        }

        if (share > 1)
        {
            throw new FormatException($"eviction threshold {signal} must be at most 100%: {text}");
        }

        return amount?.Value > 0 || share > 0 ? new EvictionThreshold(signal, amount, share)
            : throw new FormatException($"eviction threshold {signal} must be positive: {text}");
    }
}
