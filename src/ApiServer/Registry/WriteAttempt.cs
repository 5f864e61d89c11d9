using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.Etcd;

namespace Keelson.ApiServer.Registry;

/// <summary>One attempt of a write: for one state of the stored object, or for its absence.</summary>
internal sealed class WriteAttempt(WriteIntent intent, AdmissionRequest admitted)
{
    public WriteIntent Intent => intent;

    /// <summary>The request, and the object before and after.</summary>
    public AdmissionRequest Admitted => admitted;

    /// <summary>What is stored, or null; after a commit that came too late, what is stored instead.</summary>
    public StoredValue? Current { get; set; }

    public bool IsNameGenerated { get; set; }

    /// <summary>The object is to be removed from the store.</summary>
    public bool Removes { get; set; }

    /// <summary>The store has taken the write.</summary>
    public bool IsStored { get; set; }

    /// <summary>Makes the object that the client asks for, with the server's part of its metadata.</summary>
    public static async ValueTask<ApiResult<WriteAttempt>> BeginAsync(
        WriteIntent intent, WriteRequest request, StoredValue? current, bool isRetry)
    {
        KubernetesObject? before = null;
        if (current is not null)
        {
            ApiResult<KubernetesObject> stored =
                await request.Kind.Form.DecodeAsync(current.Value, current.ModRevision, request.Cancellation);
            if (!stored.IsOK)
            {
                return stored.Error;
            }

            before = stored.Value;
        }

        ApiResult<KubernetesObject> asked = before is null ? intent.Create!() : intent.Change?.Invoke(before) ?? before;
        if (!asked.IsOK)
        {
            return asked.Error;
        }

        bool isDelete = intent.Delete is not null;
        if (!isDelete && ObjectLifecycle.Receive(asked.Value, before, request) is { } error)
        {
            return error;
        }

        var admitted = new AdmissionRequest(request, asked.Value, before) { IsDelete = isDelete, IsRetry = isRetry };
        return new WriteAttempt(intent, admitted) { Current = current };
    }
}
