using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Admission;

/// <summary>Asks webhooks and policies about a request that stores no object of its own.</summary>
internal interface IAttributesAdmission
{
    /// <summary>Null if the request may go on, with the value that the attributes have then.</summary>
    ValueTask<StatusError?> ReviewAsync(AdmissionAttributes attributes);
}
