using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Requests;

/// <summary>apimachinery, pkg/api/errors: NewInternalError.</summary>
internal static class InternalErrors
{
    public static StatusError Of(string why) => new(500, "InternalError", $"Internal error occurred: {why}")
    {
        Causes = [new StatusCause { Message = why }],
    };
}
