using System.Diagnostics;
using System.Net.Sockets;

namespace Keelson.Kernel.Tests;

/// <summary>
/// A system of eng/guests.sh under QEMU. It is 10.0.0.1, in a network namespace whose only other address is the test's.
/// Its processor is emulated, because few build machines have KVM. On a busy host, two would spin for each other.
/// </summary>
internal sealed class VirtualMachine : IDisposable
{
    public const string Address = "10.0.0.1";

    /// <summary>Emulation is about fifteen times slower than the host, which may be busy too.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(45);

    private ChildProcess? _qemu;

    /// <param name="system">Its folder in .peers. Without it, the test is ignored.</param>
    public VirtualMachine(string system)
    {
        SystemFolder = Path.Combine(ManualPage.Root, ".peers", system);
        if (!Directory.Exists(SystemFolder))
        {
            Assert.Ignore("needs the systems that `make test-all PART=kernel` builds");
        }

        Network = new NetworkNamespace();
        Network.Ip("tuntap add guest mode tap", "address add 10.0.0.254/24 dev guest", "link set guest up");
        Folder = Directory.CreateTempSubdirectory("keelson-kernel-").FullName;
    }

    public string SystemFolder { get; }

    /// <summary>For its disks. It is deleted with the machine.</summary>
    public string Folder { get; }

    public NetworkNamespace Network { get; }

    /// <summary>What its serial port has printed since the last start.</summary>
    public string Console => _qemu?.Text ?? "";

    /// <summary>Runs a script of the host in <see cref="Folder"/>. What it mounts is unmounted at its end.</summary>
    public string RunOnHost(string script, params string[] arguments) => Subprocess.Run(
        new ProcessStartInfo("unshare", ["--mount", "bash", "-eo", "pipefail", "-c", script, "bash", .. arguments])
        {
            WorkingDirectory = Folder,
        },
        timeout: Patience).RequireSuccess();

    /// <param name="command">QEMU's program, with the options for the kind of machine and its kernel.</param>
    /// <param name="disks">Files in <see cref="Folder"/>, which become /dev/vda, /dev/vdb and so on.</param>
    public void Start(string[] command, params string[] disks)
    {
        CutPower();
        _qemu?.Dispose();
        // QEMU ends with the thread that starts it, so a test host that crashes leaves no machine behind.
        string[] arguments =
        [
            $"--net={Network.Path}", "setpriv", "--pdeathsig", "KILL", .. command,
            "-nodefaults", "-no-reboot", "-accel", "tcg", "-display", "none", "-serial", "stdio",
            "-netdev", "tap,id=net,ifname=guest,script=no,downscript=no",
            "-device", "virtio-net-pci,netdev=net,romfile=", "-device", "virtio-rng-pci",
            // The guest sees a disk with a cache, and sends flushes. The host need not pass them on.
            .. disks.SelectMany(static disk =>
                new[] { "-drive", $"if=virtio,format=raw,cache=unsafe,file={disk}" }),
        ];
        _qemu = new ChildProcess(
            new ProcessStartInfo("nsenter", arguments) { WorkingDirectory = Folder, RedirectStandardInput = true });
    }

    public void AwaitConsole(string text)
    {
        Task<bool> printed =
            _qemu!.WaitUntilAsync(() => Console.Contains(text, StringComparison.Ordinal), text, Patience);
        Assert.That(printed.GetAwaiter().GetResult(), () => $"the guest ended without '{text}':\n{Console}");
    }

    /// <summary>Waits until the guest listens on a port.</summary>
    public void AwaitPort(int port)
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                Connect(port).Dispose();
                return;
            }
            catch (SocketException) when (!_qemu!.HasExited && waited.Elapsed < Patience)
            {
                // The guest is still booting.
                Thread.Sleep(500);
            }
            catch (SocketException exception)
            {
                throw new IOException($"the guest does not listen on port {port}:\n{Console}", exception);
            }
        }
    }

    public NetworkStream Connect(int port)
    {
        Socket socket = Network.Run(static () => new Socket(SocketType.Stream, ProtocolType.Tcp));
        try
        {
            socket.NoDelay = true;
            socket.ReceiveTimeout = (int)Patience.TotalMilliseconds;
            socket.Connect(Address, port);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Waits until the guest has shut down.</summary>
    public void AwaitEnd() => _qemu!.WaitForEnd(Patience).RequireSuccess();

    /// <summary>The guest loses its memory, with the page cache. Its disks keep all that they were sent.</summary>
    public void CutPower() => _qemu?.Kill();

    public void Dispose()
    {
        _qemu?.Dispose();
        Network.Dispose();
        Directory.Delete(Folder, recursive: true);
    }
}
