using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Admission.Permissions;

/// <summary>
/// An update can create a missing object, but only if the user may create it (apiserver,
/// pkg/endpoints/handlers/update.go: withAuthorization).
/// </summary>
internal sealed class CreateOnUpdate(Authorizer authorizer) : IAdmissionPlugin
{
    public async ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
    {
        WriteRequest write = request.Write;
        // An update has a name in its path, a creation does not.
        if (!request.IsCreate || write.Name.Length == 0)
        {
            return null;
        }

        var attributes = new AccessRequest(write.User, "create")
        {
            IsResource = true,
            Group = write.PathKind.Group,
            Version = write.PathKind.Version,
            Resource = write.PathKind.Plural,
            Namespace = write.Namespace,
            Name = write.Name,
        };
        return attributes.FindRefusal(await authorizer.DecideAsync(attributes, write.Cancellation));
    }
}
