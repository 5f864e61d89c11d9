using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Quotas;

/// <summary>
/// The next values of quotas that a transaction could not write itself, because it may change only one object of a
/// kind. While a namespace has this key, nothing else is charged to its quotas, and nobody else changes them.
/// </summary>
internal sealed class PendingQuotas(ObjectStorage storage)
{
    public static byte[] KeyOf(string ns) => Encoding.UTF8.GetBytes($"/registry/pendingquotas/{ns}");

    /// <summary>Replaces a quota on the condition of its resourceVersion.</summary>
    public static ObjectWrite WriteOf(ResourceQuota next) => new(
        ObjectKeys.Of(ResourceQuota.Definition, next.Metadata.Namespace, next.Metadata.Name),
        new Revision(long.Parse(next.Metadata.ResourceVersion, CultureInfo.InvariantCulture)),
        StorageCodec.Encode(next));

    /// <summary>A line for each write: the expected revision, the key and the value, with spaces between.</summary>
    public static ObjectWrite Postpone(string ns, IEnumerable<ObjectWrite> writes) => new(
        KeyOf(ns),
        default,
        Encoding.UTF8.GetBytes(string.Join('\n', writes.Select(static write =>
            $"{write.Expected.Value} {Text(write.Key)} {Convert.ToBase64String(write.Value!.Value.Span)}"))));

    /// <summary>Applies the pending writes, if any. Concurrent calls are safe: each write happens once.</summary>
    public async ValueTask<StatusError?> FinishAsync(string ns, CancellationToken cancellation)
    {
        ApiResult<KeyResult> read = await storage.ReadAsync(KeyOf(ns), cancellation);
        if (!read.IsOK || read.Value.Stored is not { } pending)
        {
            return read.Error;
        }

        ObjectWrite[] writes = [.. Text(pending.Value).Split('\n').Select(Read)];
        var end = new ObjectWrite(pending.Key, pending.ModRevision, Value: null);
        foreach (ObjectWrite write in writes[..^1])
        {
            if ((await storage.WriteAsync(write, cancellation)).Error is { } error)
            {
                return error;
            }
        }

        // If the last quota changed while this key stayed, the writer was a server that does not know the key.
        ApiResult<WriteOutcome> last = await storage.WriteAsync(writes[^1] with { ExtraWrites = [end] }, cancellation);
        return last is { IsOK: true, Value.Succeeded: false }
            ? (await storage.WriteAsync(end, cancellation)).Error
            : last.Error;
    }

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    private static ObjectWrite Read(string line)
    {
        string[] parts = line.Split(' ');
        var expected = new Revision(long.Parse(parts[0], CultureInfo.InvariantCulture));
        return new ObjectWrite(Encoding.UTF8.GetBytes(parts[1]), expected, Convert.FromBase64String(parts[2]));
    }
}
