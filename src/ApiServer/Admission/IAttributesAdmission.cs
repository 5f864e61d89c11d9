using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Admission;

/// <summary>Asks webhooks and policies about a request that stores no object of its own.</summary>
internal interface IAttributesAdmission
{
    /// <summary>There is no webhook and no policy.</summary>
    bool IsEmpty { get; }

    /// <summary>Null if the request may go on, with the value that the attributes have then.</summary>
    ValueTask<StatusError?> MutateAsync(AdmissionAttributes attributes);

    /// <summary>Null if the request may go on.</summary>
    ValueTask<StatusError?> ValidateAsync(AdmissionAttributes attributes);
}
