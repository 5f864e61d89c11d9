using Keelson.Chaos.Masters.Machines;
using Keelson.Chaos.Servers;
using Keelson.Processes;

namespace Keelson.Chaos.Masters.Clients;

/// <summary>Runs the real kubectl as the administrator, against one master.</summary>
internal sealed class Kubectl(string program)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The program and its arguments.</summary>
    public string[] LineOf(TestMachine master, params string[] words) =>
    [
        program, $"--kubeconfig={master.DataDirectory}/admin.kubeconfig", $"--cache-dir={Sandbox.Folder}/cache",
        $"--server=https://{master.Address}:6443", "--tls-server-name=kubernetes", .. words,
    ];

    /// <exception cref="InvalidOperationException">It failed.</exception>
    public void Run(TestMachine master, params string[] words) => Tool.Run(program, LineOf(master, words)[1..]);

    /// <summary>Its output, and its errors if it failed or was ended because it took too long.</summary>
    public async Task<string> ReadAsync(TestMachine master, params string[] words)
    {
        string[] line = LineOf(master, words);
        try
        {
            ProcessResult result = await Subprocess.RunAsync(new(line[0], line[1..]), timeout: Patience);
            return (result.Succeeded ? result.Output : result.Text).Trim();
        }
        catch (TimeoutException exception)
        {
            return exception.Message;
        }
    }
}
