namespace Keelson.NodeAgent.Configs;

/// <summary>Names of resources for huge pages (kubernetes, pkg/apis/core/v1/helper/helpers.go).</summary>
internal static class HugePages
{
    private const string Prefix = "hugepages-";

    public static string ResourceOf(long pageBytes) => Prefix + Quantity.Of(pageBytes, QuantityFormat.BinarySI);

    /// <summary>In bytes; null for another resource, or a size that is no quantity.</summary>
    public static long? SizeOf(string resource)
    {
        try
        {
            return resource.StartsWith(Prefix, StringComparison.Ordinal)
                ? Quantity.Parse(resource[Prefix.Length..]).Value : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>A page size as control groups name it: 64KB, 2MB, 1GB.</summary>
    public static string KernelNameOf(long pageBytes) => Quantity.Of(pageBytes, QuantityFormat.BinarySI).ToString()
        .Replace('i', 'B');
}
