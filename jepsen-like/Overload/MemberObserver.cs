using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Overload;

/// <summary>Looks at one member from outside, as a supervisor does.</summary>
internal sealed class MemberObserver(Member member) : IDisposable
{
    /// <summary>So many failures in a row are a fault: with fewer, kubeadm's etcd goes on as well.</summary>
    private const int FailuresMax = 8;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    // What Kubernetes gives to the health checks of etcd.
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(15) };

    private int _failures;

    /// <summary>Memory of its own, without files.</summary>
    public long AnonymousBytesMax { get; private set; }

    /// <summary>That the member was not well for some time.</summary>
    public List<string> Faults { get; } = [];

    public async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            AnonymousBytesMax = Math.Max(AnonymousBytesMax, ProcessSample.Take(member.Process.Id).AnonymousBytes);
            await CheckHealthAsync();
            await Task.Delay(PollInterval, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task CheckHealthAsync()
    {
        try
        {
            using HttpResponseMessage answer = await _http.GetAsync(new Uri($"http://{member.Plan.Client}/health"));
            answer.EnsureSuccessStatusCode();
            _failures = 0;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            if (++_failures == FailuresMax)
            {
                Faults.Add($"{member.Plan.Name} is not healthy: {exception.Message}");
            }
        }
    }
}
