using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Requests;

/// <summary>Marks the use of a credential that should have been replaced, so that its client can be found.</summary>
/// <param name="Annotations">For the audit events, which begin only once the user is known.</param>
/// <param name="Warning">For the client; may be empty.</param>
internal sealed record CredentialNotes(IReadOnlyList<(string Key, string Value)> Annotations, string Warning = "")
{
    public void AddTo(HttpContext http)
    {
        http.Features.Set(this);
        Warnings.Add(http, Warning);
    }
}
