using Keelson.ApiServer.Requests;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.ApiServer.Admission.Webhooks;

/// <summary>
/// The audit annotations about one call (apiserver, pkg/admission/plugin/webhook: mutating, validating).
/// </summary>
/// <param name="notes">Null if the request is not recorded.</param>
/// <param name="round">1 for a reinvocation.</param>
/// <param name="index">Among all mutating webhooks, or among the validating ones that match.</param>
internal readonly struct WebhookAudit(AuditNotes? notes, Webhook hook, int round, int index)
{
    /// <summary>An event has the patches of all webhooks, and must stay small enough for a collector.</summary>
    private const int PatchBytesMax = 256 << 10;

    public void RecordVerdict(WebhookVerdict verdict)
    {
        if (verdict is { Failure: not null, Denial: null })
        {
            notes?.Annotate(KeyOf(hook.IsMutating ? "failed-open.mutation" : "failed-open.validating"), hook.Name);
        }
    }

    public void RecordMutation(bool hasChanged) =>
        notes?.Annotate(KeyOf("mutation"), Describe(hasChanged ? "\"mutated\":true" : "\"mutated\":false"));

    /// <summary>A patch shows the object, so it is recorded only together with the request's body.</summary>
    /// <param name="patch">Valid JSON.</param>
    public void RecordPatch(byte[] patch)
    {
        if (notes is not { WantsRequest: true })
        {
            return;
        }

        if (patch.Length > PatchBytesMax)
        {
            notes.Annotate(AuditNotes.TruncatedKey, "true");
            return;
        }

        string operations = Documents.TextOf(DocumentNode.Parse(patch));
        notes.Annotate(KeyOf("patch"), Describe($"\"patch\":{operations},\"patchType\":\"JSONPatch\""));
    }

    private string KeyOf(string subject) => $"{subject}.webhook.admission.k8s.io/round_{round}_index_{index}";

    /// <summary>Both are DNS names, which need no escaping.</summary>
    private string Describe(string fields) =>
        $$"""{"configuration":"{{hook.Configuration.Metadata.Name}}","webhook":"{{hook.Name}}",{{fields}}}""";
}
