namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>An object as it was at a time.</summary>
/// <param name="Json">As <see cref="ChangeLog.RecordedContent"/> makes it.</param>
internal sealed record PastState(ReadOnlyMemory<byte> Json)
{
    /// <summary>The object's last change until then; null if the change log has none.</summary>
    public StoredChange? Last { get; init; }

    /// <summary>Changes before this revision were not looked at.</summary>
    public Revision First { get; init; }

    /// <summary>Set if the object has not changed since, and was read from the store.</summary>
    public KubernetesObject? Present { get; init; }
}
