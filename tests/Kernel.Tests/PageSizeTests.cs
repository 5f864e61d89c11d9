namespace Keelson.Kernel.Tests;

/// <summary>Goal: the store runs on ARM64 with pages of 16 KiB, as a Raspberry Pi 5 has them.</summary>
[Category("Kernel")]
internal sealed class PageSizeTests
{
    [Test]
    public void Store_WithPagesOf16KiB_TakesWrites_AndKeepsThemThroughAPowerCut()
    {
        string program = Path.Combine(ManualPage.Root, "out/linux-arm64/keelson");
        if (!File.Exists(program))
        {
            Assert.Ignore("needs the program of `make build PLATFORM=linux-arm64`");
        }

        using var machine = new VirtualMachine("guest-arm64-16k");
        machine.RunOnHost("mkdir files; cp \"$1\" files; mkfs.ext4 -q -b 4096 -d files disk 2G", program);
        var load = new StoreLoad(acknowledged: static _ => { });
        using (StoreClient store = Boot(machine))
        {
            load.Run(store);
        }

        Assert.That(machine.Console, Does.Match("KernelPageSize: +16 kB"));
        machine.CutPower();

        using StoreClient restarted = Boot(machine);
        Assert.That(load.FindFault(restarted, load.LastRevision), Is.Null);
    }

    private static StoreClient Boot(VirtualMachine machine)
    {
        // The Cortex-A76 is that computer's processor.
        machine.Start(
            [
                "qemu-system-aarch64", "-machine", "virt", "-cpu", "cortex-a76", "-m", "1G",
                "-kernel", $"{machine.SystemFolder}/kernel", "-initrd", $"{machine.SystemFolder}/initrd",
                "-append", $"console=ttyAMA0 loglevel=4 panic=-1 -- store --data-dir /mnt/store {StoreClient.Flags}",
            ],
            "disk");
        machine.AwaitConsole(StoreClient.ReadyLine);
        return new StoreClient(machine.Network, VirtualMachine.Address);
    }
}
