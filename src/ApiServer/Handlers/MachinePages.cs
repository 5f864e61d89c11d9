using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers;

/// <summary>Serves what the master around this server tells of itself and its cluster. It can only be read.</summary>
/// <param name="respond">Null for a server that is no master's.</param>
internal sealed class MachinePages(Func<string, CancellationToken, Task<byte[]?>>? respond)
{
    public const string Prefix = "keelson/";

    public async ValueTask<Response> ReadAsync(string path, CancellationToken cancellation)
    {
        try
        {
            if (respond is null || await respond(path[Prefix.Length..], cancellation) is not { } page)
            {
                return StatusErrors.NoSuchPath;
            }

            return new DocumentResponse(page);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return DocumentResponse.OfText(exception.Message, StatusCodes.Status503ServiceUnavailable);
        }
    }
}
