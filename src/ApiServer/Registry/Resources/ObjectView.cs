using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// A second form of a kind's objects: an older version, or one for a part of them, such as Scale. Only the main form is
/// stored.
/// </summary>
internal abstract class ObjectView
{
    /// <param name="served">The kind that clients see.</param>
    /// <param name="stored">The kind that is stored, if it is always the same.</param>
    protected ObjectView(KindDescription served, ServedKind? stored = null)
    {
        Stored = stored;
        ObjectStrategy strategy = new() { ReturnsDeleted = stored is { Strategy.ReturnsDeleted: true } };
        Served = new ServedKind(served, strategy, this);
        if (stored is not null)
        {
            stored.Codec.OlderView = this;
        }
    }

    public ServedKind Served { get; }

    public ServedKind? Stored { get; }

    /// <summary>Whether objects sent in this form are validated by the rules of this form.</summary>
    public virtual bool HasRules => false;

    /// <summary>Whether tables show the cells of the stored form, which has the same columns and more fields.</summary>
    public virtual bool HasStoredColumns => false;

    /// <summary>Whether a write's manager gets the fields as they return from the stored form, not as sent.</summary>
    public virtual bool IsRecordedAsStored => false;

    /// <summary>Converts a stored object, with its version, to this form.</summary>
    public abstract KubernetesObject FromStored(KubernetesObject value);

    /// <summary>Converts an object from this form to the stored one.</summary>
    /// <param name="served">As sent by the client.</param>
    /// <param name="before">The stored object; null for a creation.</param>
    public abstract ApiResult<KubernetesObject> ToStored(KubernetesObject served, KubernetesObject? before);

    /// <summary>Fills in fields that clients must state in this form, although the stored one has defaults.</summary>
    /// <param name="value">In the stored form.</param>
    public virtual void PreventDefaults(KubernetesObject value)
    {
    }

    public ApiResult<WriteResult> FromStored(ApiResult<WriteResult> written)
    {
        if (!written.IsOK)
        {
            return written;
        }

        KubernetesObject value = FromStored(written.Value.Value);
        var stored = new StoredObject(Served, StorageCodec.Encode(value), written.Value.Stored.Revision);
        return written.Value with { Stored = stored, Value = value };
    }
}
