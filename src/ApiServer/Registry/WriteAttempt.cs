using Keelson.ApiServer.Admission;
using Keelson.Etcd;

namespace Keelson.ApiServer.Registry;

/// <summary>One attempt of a write: for one state of the stored object, or for its absence.</summary>
internal sealed class WriteAttempt(WriteIntent intent, AdmissionRequest admitted)
{
    public WriteIntent Intent => intent;

    /// <summary>The request, and the object before and after.</summary>
    public AdmissionRequest Admitted => admitted;

    /// <summary>
    /// The stored value, or null. After a commit that lost to a concurrent write, the value that won.
    /// </summary>
    public StoredValue? Current { get; set; }

    /// <summary>
    /// The stored value cannot be decoded. A deletion removes it at once, since no one could remove its finalizers.
    /// </summary>
    public bool IsUnreadable { get; init; }

    public bool IsNameGenerated { get; set; }

    /// <summary>The object is to be removed from the store.</summary>
    public bool Removes { get; set; }

    /// <summary>The removal ends a grace period, which watchers see as a change of its own.</summary>
    public bool MarksFirst { get; set; }

    /// <summary>The store has taken the write.</summary>
    public bool IsStored { get; set; }
}
