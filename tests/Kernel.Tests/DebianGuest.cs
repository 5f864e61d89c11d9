using System.Net.Sockets;
using System.Text;

namespace Keelson.Kernel.Tests;

/// <summary>A fresh Debian 13 for x86-64, with the files of testdata/guest. It runs commands as root.</summary>
internal sealed class DebianGuest : IDisposable
{
    private const int CommandPort = 7000;
    private const string ExitLine = "\nexit ";

    public VirtualMachine Machine { get; } = new("guest-amd64");

    /// <summary>The disks after the system's own: files in the machine's folder.</summary>
    public string[] MoreDisks { get; init; } = [];

    /// <summary>More options of QEMU.</summary>
    public string[] Options { get; init; } = [];

    /// <summary>What the reader has typed earlier in the same terminal: variables and functions.</summary>
    public string[] Profile { get; set; } = [];

    /// <summary>The guests have no .NET.</summary>
    public static string NativeProgram
    {
        get
        {
            if (KeelsonProcess.Program.Length != 1)
            {
                Assert.Ignore("needs the native program");
            }

            return KeelsonProcess.Program[0];
        }
    }

    /// <summary>Makes the system's disk, and boots it.</summary>
    /// <param name="files">Files of the host, and the folders of the guest into which they are copied.</param>
    public void Install(params (string File, string Folder)[] files)
    {
        const string Script = """
            cp --sparse=always "$1/disk" system
            mkdir root
            mount -o loop system root
            cp -r "$2/." root
            # These would cost minutes at each boot: profiles of desktop programs, and chores that no test needs.
            find root/etc/apparmor.d -maxdepth 1 -type f ! -name runc -delete
            for unit in timers.target getty.target {ldconfig,e2scrub_reap,systemd-journal-catalog-update}.service; do
                ln -s /dev/null "root/etc/systemd/system/$unit"
            done
            shift 2
            while [ $# -gt 0 ]; do
                install -D -t "root$2" "$1"
                shift 2
            done
            umount root
            """;
        string settings = Path.Combine(ManualPage.Root, "tests/Kernel.Tests/testdata/guest");
        IEnumerable<string> copies = files.SelectMany(static copy => new[] { copy.File, copy.Folder });
        Machine.RunOnHost(Script, [Machine.SystemFolder, settings, .. copies]);
        Boot();
    }

    public void Boot()
    {
        Machine.Start(
            [
                "qemu-system-x86_64", "-cpu", "Westmere", "-m", "2G", .. Options,
                "-kernel", $"{Machine.SystemFolder}/kernel", "-initrd", $"{Machine.SystemFolder}/initrd",
                "-append", "root=/dev/vda rw console=ttyS0 loglevel=4 panic=-1 mitigations=off cryptomgr.notests",
            ],
            ["system", .. MoreDisks]);
        Machine.AwaitPort(CommandPort);
        Run("systemctl is-system-running --wait || systemctl --failed");
    }

    /// <summary>Runs commands in one shell, requires that all succeed, and returns both of their streams.</summary>
    public string Run(params IEnumerable<string> commands)
    {
        string script = string.Join('\n', commands);
        ProcessResult result = Try(script);
        if (!result.Succeeded)
        {
            throw new IOException($"{script}\nexited with {result.ExitCode}:\n{result.Output}");
        }

        return result.Output;
    }

    /// <summary>Repeats a command until it succeeds, for at most ten minutes.</summary>
    public void Await(string command) => Run($"until {command}; do [ $SECONDS -lt 600 ]; sleep 3; done");

    /// <summary>Runs a script that may fail.</summary>
    public ProcessResult Try(string script)
    {
        TestContext.Progress.WriteLine($"{DateTime.UtcNow:HH:mm:ss} guest: {script.Split('\n')[0]}");
        using NetworkStream connection = Machine.Connect(CommandPort);
        connection.Write(Encoding.UTF8.GetBytes(string.Join('\n', [.. Profile, script])));
        connection.Socket.Shutdown(SocketShutdown.Send);
        using var reader = new StreamReader(connection);
        string text = reader.ReadToEnd();
        int end = text.LastIndexOf(ExitLine, StringComparison.Ordinal);
        if (end < 0)
        {
            throw new IOException($"{script}\nwas cut off:\n{text}");
        }

        int exitCode = int.Parse(text.AsSpan(end + ExitLine.Length), CultureInfo.InvariantCulture);
        return new ProcessResult(exitCode, text[..end], "");
    }

    public void Dispose() => Machine.Dispose();
}
