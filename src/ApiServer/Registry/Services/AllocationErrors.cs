using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>Why a service does not get an address or a port, in kube-apiserver's forms.</summary>
internal static class AllocationErrors
{
    /// <summary>Null if there is no error.</summary>
    public static StatusError? Invalid(Service service, FieldFaults errors) =>
        StatusErrors.InvalidIfAny(service, errors.All);

    public static StatusError Invalid(Service service, FieldPath field, FieldValue value, string why)
    {
        var errors = new FieldFaults();
        errors.Invalid(field, value, why);
        return Invalid(service, errors)!;
    }

    public static StatusError Internal(string why) =>
        new(500, "InternalError", $"Internal error occurred: {why}") { Causes = [new StatusCause { Message = why }] };
}
