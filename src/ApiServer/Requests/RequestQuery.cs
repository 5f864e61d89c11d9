using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Keelson.ApiServer.Requests;

/// <summary>
/// Query parameters, read as Kubernetes reads them (apimachinery, runtime/conversion.go). They are searched in the
/// query's text: <see cref="HttpRequest.Query"/> takes a kilobyte, which a watch would hold for as long as it runs.
/// It also ignores the case of names, which Kubernetes does not.
/// </summary>
internal static class RequestQuery
{
    /// <summary>Empty if missing; the first of several values.</summary>
    public static string Parameter(this HttpRequest request, string name) =>
        TryFind(request, name, out ReadOnlyMemory<char> value) ? value.ToString() : "";

    public static bool HasParameter(this HttpRequest request, string name) => TryFind(request, name, out _);

    /// <summary>All values of a parameter that may be repeated.</summary>
    public static string[] Parameters(this HttpRequest request, string name)
    {
        List<string>? values = null;
        var pairs = new QueryStringEnumerable(request.QueryString.Value);
        foreach (QueryStringEnumerable.EncodedNameValuePair pair in pairs)
        {
            if (pair.DecodeName().Span.SequenceEqual(name))
            {
                (values ??= []).Add(pair.DecodeValue().ToString());
            }
        }

        return values?.ToArray() ?? [];
    }

    /// <summary>Anything but "false" and "0" counts as true: Python clients send "True".</summary>
    public static bool IsTrue(this HttpRequest request, string name) =>
        TryFind(request, name, out ReadOnlyMemory<char> value)
        && value.Span is not "0" && !value.Span.Equals("false", StringComparison.OrdinalIgnoreCase);

    private static bool TryFind(HttpRequest request, string name, out ReadOnlyMemory<char> value)
    {
        var pairs = new QueryStringEnumerable(request.QueryString.Value);
        foreach (QueryStringEnumerable.EncodedNameValuePair pair in pairs)
        {
            if (pair.DecodeName().Span.SequenceEqual(name))
            {
                value = pair.DecodeValue();
                return true;
            }
        }

        value = default;
        return false;
    }
}
