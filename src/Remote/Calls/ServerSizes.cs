using System.Globalization;
using System.Runtime.InteropServices;
using Keelson.Store;

namespace Keelson.Remote.Calls;

/// <summary>What a server has told of its size. A number is null if the server has not told it.</summary>
/// <param name="QuotaBytes">Zero or less for none.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct ServerSizes(long? UsedBytes, long? QuotaBytes)
{
    /// <summary>The default of --quota-backend-bytes (etcd 3.5, etcdserver/quota.go).</summary>
    private const long QuotaBytesDefault = 2L << 30;

    public bool IsComplete => UsedBytes is not null && QuotaBytes is not null;

    /// <summary>Reads a page in Prometheus's text format.</summary>
    public static ServerSizes FromMetrics(string page) => new(
        FindGauge(page, "etcd_mvcc_db_total_size_in_use_in_bytes "),
        FindGauge(page, "etcd_server_quota_backend_bytes "));

    public ServerSizes Or(ServerSizes other) => new(UsedBytes ?? other.UsedBytes, QuotaBytes ?? other.QuotaBytes);

    /// <summary>An unknown quota is taken for the default, unless the store has outgrown that.</summary>
    public StoreSpace ToSpace() => (UsedBytes, QuotaBytes) switch
    {
        ({ } used, > 0 and { } quota) => new StoreSpace(used, quota),
        ({ } used and <= QuotaBytesDefault, null) => new StoreSpace(used, QuotaBytesDefault),
        _ => StoreSpace.Unlimited,
    };

    private static long? FindGauge(string page, string start)
    {
        foreach (ReadOnlySpan<char> line in page.AsSpan().EnumerateLines())
        {
            if (line.StartsWith(start, StringComparison.Ordinal)
                && double.TryParse(line[start.Length..], CultureInfo.InvariantCulture, out double value))
            {
                return (long)value;
            }
        }

        return null;
    }
}
