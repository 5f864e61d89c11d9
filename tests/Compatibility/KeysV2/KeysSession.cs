using System.Text;

namespace Keelson.Compatibility.KeysV2;

/// <summary>Sends requests of the v2 API to one server.</summary>
internal sealed class KeysSession(string endpoint) : IDisposable
{
    private const string Json = "application/json";
    private const string Form = "application/x-www-form-urlencoded";

    /// <summary>Requests at the same time.</summary>
    private const int ConcurrentMax = 50;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);

    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false })
    {
        Timeout = RequestTimeout,
    };

    /// <summary>Writes until the tree has this index. etcd's begins further on: it has its members there.</summary>
    public async Task AdvanceAsync(long index)
    {
        long left = index - await AdvanceAsync();
        Assert.That(left, Is.Not.Negative, "the tree has gone further already");
        for (; left > 0; left -= ConcurrentMax)
        {
            await Task.WhenAll(Enumerable.Range(0, (int)Math.Min(ConcurrentMax, left)).Select(_ => AdvanceAsync()));
        }
    }

    /// <summary>
    /// Makes a request and returns its comparable answer. <paramref name="request"/> has a method, a path and
    /// parameters for the body.
    /// </summary>
    public async Task<string> SendAsync(string request)
    {
        using HttpResponseMessage response = await _http.SendAsync(Parse(request));
        return KeysResponse.Of(response, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Begins a request that waits: when this returns, the server has taken notice of it.</summary>
    public async Task<HttpResponseMessage> BeginAsync(string request) =>
        await _http.SendAsync(Parse(request), HttpCompletionOption.ResponseHeadersRead);

    /// <summary>Begins to wait, makes a change, and returns the response that the wait gets.</summary>
    public async Task<string> WaitAsync(string wait, string change)
    {
        using HttpResponseMessage response = await BeginAsync(wait);
        await SendAsync(change);
        return KeysResponse.Of(response, await response.Content.ReadAsStringAsync().WaitAsync(RequestTimeout));
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Makes a change and returns its index.</summary>
    private async Task<long> AdvanceAsync()
    {
        using HttpResponseMessage response = await _http.SendAsync(Parse("PUT /v2/keys/_advance value=1"));
        return long.Parse(response.Headers.GetValues("X-Etcd-Index").Single(), CultureInfo.InvariantCulture);
    }

    private HttpRequestMessage Parse(string request)
    {
        string[] parts = request.Split(' ', 3);
        var uri = new Uri(
            $"http://{endpoint}{parts[1]}",
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        return new HttpRequestMessage(new HttpMethod(parts[0]), uri)
        {
            Content = parts.Length < 3
                ? null
                : new StringContent(parts[2], Encoding.UTF8, parts[2].StartsWith('{') ? Json : Form),
        };
    }
}
