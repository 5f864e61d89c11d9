using System.Runtime.InteropServices;

namespace Keelson.NodeAgent.Cri;

/// <summary>
/// The first process of a pod, which holds its namespaces. It blocks the set of SIGINT (2), SIGTERM (15) and SIGCHLD
/// (17), and then reaps children and waits for one of those signals, in turns. The first two end it. It is so short
/// that it is kept as machine code, and no build needs an assembler; <c>llvm-mc --disassemble</c> reads the bytes.
/// </summary>
internal static class PauseProgram
{
    private const ushort HeaderBytes = 64;
    private const ushort SegmentBytes = 56;
    private const ushort Segments = 2;
    private const int CodeOffset = HeaderBytes + (Segments * SegmentBytes);
    private const long Address = 0x400000;

    /// <summary>The largest page of arm64.</summary>
    private const long Alignment = 0x10000;

    private static ReadOnlySpan<byte> X64 =>
    [
        0x68, 0x02, 0x40, 0x01, 0x00, // push 0x14002 (the set, on the stack)
        0x31, 0xFF, // xor edi, edi (SIG_BLOCK)
        0x48, 0x89, 0xE6, // mov rsi, rsp
        0x31, 0xD2, // xor edx, edx
        0x41, 0xBA, 0x08, 0x00, 0x00, 0x00, // mov r10d, 8 (the size of a set)
        0xB8, 0x0E, 0x00, 0x00, 0x00, // mov eax, 14 (rt_sigprocmask)
        0x0F, 0x05, // syscall
        0xBF, 0xFF, 0xFF, 0xFF, 0xFF, // reap: mov edi, -1 (any child)
        0x31, 0xF6, // xor esi, esi
        0xBA, 0x01, 0x00, 0x00, 0x00, // mov edx, 1 (WNOHANG)
        0x45, 0x31, 0xD2, // xor r10d, r10d
        0xB8, 0x3D, 0x00, 0x00, 0x00, // mov eax, 61 (wait4)
        0x0F, 0x05, // syscall
        0x85, 0xC0, // test eax, eax
        0x7F, 0xE6, // jg reap
        0x48, 0x89, 0xE7, // mov rdi, rsp
        0x31, 0xD2, // xor edx, edx (no timeout)
        0x41, 0xBA, 0x08, 0x00, 0x00, 0x00, // mov r10d, 8
        0xB8, 0x80, 0x00, 0x00, 0x00, // mov eax, 128 (rt_sigtimedwait)
        0x0F, 0x05, // syscall
        0x83, 0xF8, 0x0F, // cmp eax, 15 (without a sign, errors and SIGCHLD are above)
        0x77, 0xCF, // ja reap
        0x31, 0xFF, // xor edi, edi
        0xB8, 0xE7, 0x00, 0x00, 0x00, // mov eax, 231 (exit_group)
        0x0F, 0x05, // syscall
    ];

    private static ReadOnlySpan<byte> Arm64 =>
    [
        0x40, 0x00, 0x88, 0xD2, // mov x0, #0x4002
        0x20, 0x00, 0xA0, 0xF2, // movk x0, #1, lsl #16
        0xE0, 0x0F, 0x1F, 0xF8, // str x0, [sp, #-16]! (the set, on the stack)
        0x00, 0x00, 0x80, 0xD2, // mov x0, #0 (SIG_BLOCK)
        0xE1, 0x03, 0x00, 0x91, // mov x1, sp
        0x02, 0x00, 0x80, 0xD2, // mov x2, #0
        0x03, 0x01, 0x80, 0xD2, // mov x3, #8 (the size of a set)
        0xE8, 0x10, 0x80, 0xD2, // mov x8, #135 (rt_sigprocmask)
        0x01, 0x00, 0x00, 0xD4, // svc #0
        0x00, 0x00, 0x80, 0x92, // reap: mov x0, #-1 (any child)
        0x01, 0x00, 0x80, 0xD2, // mov x1, #0
        0x22, 0x00, 0x80, 0xD2, // mov x2, #1 (WNOHANG)
        0x03, 0x00, 0x80, 0xD2, // mov x3, #0
        0x88, 0x20, 0x80, 0xD2, // mov x8, #260 (wait4)
        0x01, 0x00, 0x00, 0xD4, // svc #0
        0x1F, 0x00, 0x00, 0xF1, // cmp x0, #0
        0x2C, 0xFF, 0xFF, 0x54, // b.gt reap
        0xE0, 0x03, 0x00, 0x91, // mov x0, sp
        0x02, 0x00, 0x80, 0xD2, // mov x2, #0 (no timeout)
        0x03, 0x01, 0x80, 0xD2, // mov x3, #8
        0x28, 0x11, 0x80, 0xD2, // mov x8, #137 (rt_sigtimedwait)
        0x01, 0x00, 0x00, 0xD4, // svc #0
        0x1F, 0x3C, 0x00, 0xF1, // cmp x0, #15 (without a sign, errors and SIGCHLD are above)
        0x48, 0xFE, 0xFF, 0x54, // b.hi reap
        0x00, 0x00, 0x80, 0xD2, // mov x0, #0
        0xC8, 0x0B, 0x80, 0xD2, // mov x8, #94 (exit_group)
        0x01, 0x00, 0x00, 0xD4, // svc #0
    ];

    public static bool RunsOn(Architecture processor) => processor is Architecture.X64 or Architecture.Arm64;

    /// <summary>A static executable. The comments have the names of elf(5).</summary>
    public static byte[] Link(Architecture processor)
    {
        ReadOnlySpan<byte> code = processor == Architecture.X64 ? X64 : Arm64;
        using var file = new MemoryStream();
        using var writer = new BinaryWriter(file);
        writer.Write([0x7F, .. "ELF"u8, 2, 1, 1, 0]); // ELFCLASS64, ELFDATA2LSB, EV_CURRENT
        writer.Write(0L);
        writer.Write((ushort)2); // ET_EXEC
        writer.Write((ushort)(processor == Architecture.X64 ? 62 : 183)); // EM_X86_64 or EM_AARCH64
        writer.Write(1); // e_version
        writer.Write(Address + CodeOffset); // e_entry
        writer.Write((long)HeaderBytes); // e_phoff
        writer.Write(0L); // e_shoff
        writer.Write(0); // e_flags
        Array.ForEach<ushort>([HeaderBytes, SegmentBytes, Segments, 0, 0, 0], writer.Write);
        WriteSegment(writer, type: 1, rights: 5, CodeOffset + code.Length); // PT_LOAD, PF_R | PF_X
        WriteSegment(writer, type: 0x6474E551, rights: 6, length: 0); // PT_GNU_STACK, PF_R | PF_W
        writer.Write(code);
        return file.ToArray();
    }

    private static void WriteSegment(BinaryWriter writer, int type, int rights, long length)
    {
        writer.Write(type);
        writer.Write(rights);
        Array.ForEach<long>([0, Address, Address, length, length, Alignment], writer.Write);
    }
}
