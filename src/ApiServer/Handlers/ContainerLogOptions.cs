using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Options of a request for a container's log (kubernetes, pkg/apis/core/validation: ValidatePodLogOptions).
/// </summary>
internal static class ContainerLogOptions
{
    /// <summary>Numeric parameters and their minimums.</summary>
    private static readonly (string Name, int Least)[] Numbers =
        [("tailLines", 0), ("limitBytes", 1), ("sinceSeconds", 1)];

    /// <summary>Null if the options are valid.</summary>
    public static StatusError? Check(ApiCall call)
    {
        List<StatusCause> causes = [];
        foreach ((string name, int min) in Numbers)
        {
            if (call.ReadNumber(name, out long value) is { } error)
            {
                return error;
            }

            if (call.Query(name).Length > 0 && value < min)
            {
                causes.Add(new StatusCause
                {
                    Reason = "FieldValueInvalid",
                    Message = $"Invalid value: {value}: must be greater than {(min == 0 ? "or equal to " : "")}0",
                    Field = name,
                });
            }
        }

        if (call.Query("sinceSeconds").Length > 0 && call.Query("sinceTime").Length > 0)
        {
            causes.Add(new StatusCause
            {
                Reason = "FieldValueForbidden",
                Message = "Forbidden: at most one of `sinceTime` or `sinceSeconds` may be specified",
                Field = "[]",
            });
        }

        // The choice of a stream is an alpha feature, and off.
        if (call.Http.Request.HasParameter("stream"))
        {
            causes.Add(new StatusCause
            {
                Reason = "FieldValueForbidden",
                Message = "Forbidden: may not be specified",
                Field = "stream",
            });
        }

        return causes.Count == 0 ? null : StatusErrors.Invalid(PodLogOptions.Definition, call.Info.Name, causes);
    }
}
