using Keelson.Base.Codec;
using Keelson.Store.Mvcc;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>The changes for some requests and their responses, valid if the tree is still as it was read.</summary>
/// <param name="Expected">The setting <see cref="TreeSettings.Head"/> at that time; null when there was none.</param>
/// <param name="Changes">All that changes.</param>
/// <param name="Results">One for each request, in their order.</param>
internal sealed record WritePlan(byte[]? Expected, PendingSettings Changes, IReadOnlyList<V2Result> Results)
{
    /// <summary>How many nodes expire at once, and how many below deleted directories are freed.</summary>
    private const int SweptMax = 200;

    /// <summary>The number of expired nodes that this plan removes.</summary>
    public int Expired { get; init; }

    /// <summary>Computes the changes and results of the requests, applied in order.</summary>
    public static WritePlan Make(ISettings settings, IEnumerable<V2Request> requests, V2Time now)
    {
        var changes = new PendingSettings(settings);
        var editor = new TreeEditor(changes, now);
        var results = new List<V2Result>();
        foreach (V2Request request in requests)
        {
            V2Expiry.RemoveOn(request.Path, changes, editor);
            results.Add(TreeWrites.Apply(editor, request));
        }

        return new WritePlan(settings.Find(TreeSettings.Head), changes, results) { Expired = editor.Expired };
    }

    /// <summary>Computes what is due without requests: removes nodes past their TTL and frees deleted ones.</summary>
    public static WritePlan Sweep(ISettings settings, V2Time now)
    {
        var changes = new PendingSettings(settings);
        var editor = new TreeEditor(changes, now);
        V2Expiry.RemoveDue(changes, editor, SweptMax);
        editor.FreeDeleted(SweptMax);
        return new WritePlan(settings.Find(TreeSettings.Head), changes, []) { Expired = editor.Expired };
    }

    /// <summary>The request that makes the changes, if the tree is still the same.</summary>
    /// <param name="conditions">Further conditions, encoded.</param>
    public byte[] ToRequest(ReadOnlySpan<byte> conditions)
    {
        var changes = new ProtoBuffer();
        Changes.WriteTo(changes);
        var request = new ProtoBuffer();
        SettingsApplier.Write(request, TreeSettings.Head, Expected);
        request.Write(conditions);
        ConditionalRequest.Write(request, RequestKind.Settings, changes.Written);
        byte[] bytes = request.Written.ToArray();
        changes.Release();
        request.Release();
        return bytes;
    }
}
