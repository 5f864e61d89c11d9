using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.Admission;

/// <summary>Stores objects that claim an exclusive resource, in one transaction with the claims.</summary>
internal interface IClaimWriter
{
    /// <summary>The write does not happen if another object has claimed the same meanwhile.</summary>
    /// <param name="write">The write of the object itself, of any kind.</param>
    /// <param name="admitted">The object before and after.</param>
    ValueTask<ApiResult<WriteOutcome>> WriteAsync(ObjectWrite write, AdmissionRequest admitted);
}
