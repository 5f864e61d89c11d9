namespace Keelson.NodeAgent.Resources;

/// <summary>Below this the node evicts pods (kubernetes, pkg/kubelet/eviction/helpers.go).</summary>
/// <param name="Amount">In bytes; null for a share.</param>
/// <param name="Share">Of the capacity, from 0 to 1.</param>
internal sealed record EvictionThreshold(string Signal, Quantity? Amount, double Share)
{
    public const string Memory = "memory.available";
    public const string NodeDisk = "nodefs.available";
    public const string ImageDisk = "imagefs.available";

    private static readonly string[] Signals = [Memory, NodeDisk, ImageDisk];

    /// <param name="text">"memory.available&lt;100Mi,nodefs.available&lt;10%", or empty.</param>
    /// <exception cref="FormatException">There is no such signal or amount.</exception>
    public static EvictionThreshold[] ParseAll(string text) =>
        [.. text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(Parse)];

    /// <summary>For a node that has so many bytes of the resource. Upstream keeps shares in 32 bits.</summary>
    public Quantity Of(long capacity) =>
        Amount ?? Quantity.Of((long)(capacity * (double)(float)Share), QuantityFormat.BinarySI);

    public bool IsMet(ResourceSignal signal) => signal.Name == Signal && signal.Available < Of(signal.Capacity).Value;

    private static EvictionThreshold Parse(string one)
    {
        if (one.Split('<') is not [var signal, var text])
        {
            throw new FormatException($"an eviction threshold is SIGNAL<AMOUNT, not {one}");
        }

        if (!Signals.Contains(signal))
        {
            throw new FormatException($"unsupported eviction signal {signal}");
        }

        Quantity? amount = text.EndsWith('%') ? null : Quantity.Parse(text);
        double share = amount is not null ? 0
            : double.Parse(text.TrimEnd('%'), NumberStyles.Float, CultureInfo.InvariantCulture) / 100;
        return amount?.Value > 0 || share > 0 ? new EvictionThreshold(signal, amount, share)
            : throw new FormatException($"eviction threshold {signal} must be positive: {text}");
    }
}
