using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission;

/// <summary>What webhooks and policies have found out about a write. It lasts through the write's attempts.</summary>
internal sealed class AdmissionNotes
{
    /// <summary>Null until one of them needs it.</summary>
    public Namespace? NamespaceObject { get; set; }

    /// <summary>The last call of each webhook in each round.</summary>
    public Dictionary<(object Webhook, int Round), object> Calls { get; } = [];
}
